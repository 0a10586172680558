package io.kvorum.jraft.wire;

import com.google.protobuf.Message;

/** The callback of a request. Exactly one method is called, once, on a thread that must not block. */
public interface ResponseCallback {
    void arrived(Message answer);

    void failed(RequestFailed failure);
}
