/** Commands that read and write keys. */
@NullMarked
package io.kvorum.etcdctl.command.kv;

import org.jspecify.annotations.NullMarked;
