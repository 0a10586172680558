/** The images that nodes keep for workloads: the plan that the leader sends, and the report that a node publishes. */
@NullMarked
package io.kvorum.client.image;

import org.jspecify.annotations.NullMarked;
