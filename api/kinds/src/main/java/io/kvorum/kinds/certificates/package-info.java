/** The certificates.k8s.io group. */
@NullMarked
package io.kvorum.kinds.certificates;

import org.jspecify.annotations.NullMarked;
