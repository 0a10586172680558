/** What every command needs: settings, connections to the runtime and to the etcd of this node, input and output. */
@NullMarked
package io.kvorum.crictl.session;

import org.jspecify.annotations.NullMarked;
