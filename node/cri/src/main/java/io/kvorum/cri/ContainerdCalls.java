package io.kvorum.cri;

import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;

/** Adds the namespace and a deadline to a call to one of containerd's own services. Stateless. */
final class ContainerdCalls {
    private ContainerdCalls() {}

    static <S extends AbstractStub<S>> S to(S stub) {
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(CriClient.namespaceHeader()))
                .withDeadlineAfter(Duration.ofSeconds(10));
    }
}
