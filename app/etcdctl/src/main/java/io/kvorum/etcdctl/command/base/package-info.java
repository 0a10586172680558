/** The base class of the commands, and shared argument parsing. */
@NullMarked
package io.kvorum.etcdctl.command.base;

import org.jspecify.annotations.NullMarked;
