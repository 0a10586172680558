/** What the node agent is told at its start, and where it keeps its files. */
@NullMarked
package io.kvorum.kubelet.config;

import org.jspecify.annotations.NullMarked;
