/** The state of one run of etcdctl: flags, streams, connection and exit codes. */
@NullMarked
package io.kvorum.etcdctl.session;

import org.jspecify.annotations.NullMarked;
