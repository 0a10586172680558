/** Commands that manage members and leadership. */
@NullMarked
package io.kvorum.etcdctl.command.member;

import org.jspecify.annotations.NullMarked;
