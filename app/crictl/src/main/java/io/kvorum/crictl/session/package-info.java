/** State shared by all commands: settings, streams, and the connections to the runtime and to this node's etcd. */
@NullMarked
package io.kvorum.crictl.session;

import org.jspecify.annotations.NullMarked;
