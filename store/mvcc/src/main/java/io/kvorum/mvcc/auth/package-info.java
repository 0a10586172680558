/** etcd's users, roles and permissions. */
@NullMarked
package io.kvorum.mvcc.auth;

import org.jspecify.annotations.NullMarked;
