/** The etcd-snapshot command and its subcommands. */
@NullMarked
package io.kvorum.cli.snapshot;

import org.jspecify.annotations.NullMarked;
