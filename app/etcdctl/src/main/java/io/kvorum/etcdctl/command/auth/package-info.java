/** Commands for authentication, users and roles. */
@NullMarked
package io.kvorum.etcdctl.command.auth;

import org.jspecify.annotations.NullMarked;
