/** Decides which nodes keep the images of each workload, and tells their kubelets. */
@NullMarked
package io.kvorum.controllers.images;

import org.jspecify.annotations.NullMarked;
