/** Resource handlers, the fifth request stage. */
@NullMarked
package io.kvorum.apiserver.handle;

import org.jspecify.annotations.NullMarked;
