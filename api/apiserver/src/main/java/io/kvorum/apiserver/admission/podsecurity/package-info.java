/** Pod Security admission. */
@NullMarked
package io.kvorum.apiserver.admission.podsecurity;

import org.jspecify.annotations.NullMarked;
