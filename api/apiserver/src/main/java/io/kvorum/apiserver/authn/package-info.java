/** Authentication, the second request stage: client certificates and bearer tokens. */
@NullMarked
package io.kvorum.apiserver.authn;

import org.jspecify.annotations.NullMarked;
