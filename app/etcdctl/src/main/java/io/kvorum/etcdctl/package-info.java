/** The bundled etcdctl. */
@NullMarked
package io.kvorum.etcdctl;

import org.jspecify.annotations.NullMarked;
