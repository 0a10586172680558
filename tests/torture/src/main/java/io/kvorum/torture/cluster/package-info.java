/** The hosts, member processes and membership of the cluster under test. */
@NullMarked
package io.kvorum.torture.cluster;

import org.jspecify.annotations.NullMarked;
