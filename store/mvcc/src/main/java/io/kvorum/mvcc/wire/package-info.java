/** The protobuf wire format of stored records. */
@NullMarked
package io.kvorum.mvcc.wire;

import org.jspecify.annotations.NullMarked;
