/** Authorities, their rotation, renewal of certificates, and join tokens. */
@NullMarked
package io.kvorum.certificates;

import org.jspecify.annotations.NullMarked;
