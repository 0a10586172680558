package io.kvorum.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.proto.MachineRequest;
import io.kvorum.jraft.wire.proto.MachineResponse;
import io.kvorum.model.Bytes;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.LogUnavailable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends queries from one member's state machine to another's, outside the Raft log. Thread-safe. */
final class StateMachineQueries {
    private static final Logger LOG = LoggerFactory.getLogger(StateMachineQueries.class);
    /** The limit on concurrent queries. Further ones are not served, and the sender retries. */
    private static final int MAX_AT_ONCE = 8;

    private final UnaryOperator<Bytes> answering;
    private final Semaphore free = new Semaphore(MAX_AT_ONCE);

    StateMachineQueries(UnaryOperator<Bytes> answering) {
        this.answering = answering;
    }

    void answer(MachineRequest request, Consumer<Message> reply) {
        if (!free.tryAcquire()) {
            return;
        }
        Threads.start("machine-question", () -> {
            try {
                Bytes answer =
                        answering.apply(Bytes.copyOf(request.getQuestion().asReadOnlyByteBuffer()));
                ByteString bytes = UnsafeByteOperations.unsafeWrap(answer.asReadOnlyBuffer());
                reply.accept(MachineResponse.newBuilder().setAnswer(bytes).build());
            } catch (RuntimeException e) {
                LOG.atDebug().setCause(e).log("failed to handle a query from another member");
            } finally {
                free.release();
            }
        });
    }

    static Bytes ask(PeerClient client, String selfName, PeerId peer, Bytes question, Deadline deadline) {
        var request = MachineRequest.newBuilder()
                .setServerId(selfName)
                .setQuestion(UnsafeByteOperations.unsafeWrap(question.asReadOnlyBuffer()))
                .build();
        try {
            Message answer = client.ask(peer, request, deadline.remaining())
                    .get(deadline.remaining().toMillis() + 100, TimeUnit.MILLISECONDS);
            if (answer instanceof MachineResponse response) {
                return Bytes.copyOf(response.getAnswer().asReadOnlyByteBuffer());
            }
            throw new LogUnavailable("unexpected response from member %s: %s".formatted(PeerName.id(peer), answer));
        } catch (InterruptedException e) {
            throw deadline.interrupted("query member " + PeerName.id(peer), e);
        } catch (ExecutionException | TimeoutException e) {
            throw new LogUnavailable("member %s did not respond: %s".formatted(PeerName.id(peer), e.getMessage()), e);
        }
    }
}
