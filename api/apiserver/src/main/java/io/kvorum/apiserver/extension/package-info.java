/** What extends the API while it runs. */
@NullMarked
package io.kvorum.apiserver.extension;

import org.jspecify.annotations.NullMarked;
