/** One store member as a standalone process, with etcd's flags and without Kubernetes. */
@NullMarked
package io.kvorum.member;

import org.jspecify.annotations.NullMarked;
