package io.kvorum.jraft.wire;

import com.google.protobuf.Message;

/**
 * A message on a stream.
 *
 * @param id chosen by the sender of a request and repeated in the response
 */
record Frame(long id, Message message) {}
