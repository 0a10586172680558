package io.kvorum.jraft.wire;

import io.grpc.Metadata;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.InstanceState;
import io.kvorum.raft.MemberId;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which instance of each member is the valid one, so that two copies of a member's files never count in two quorums. An instance
 * is a number: 0 until the files move to another host, and higher after each move. Thread-safe.
 *
 * <pre>
 *  ACCEPTED    -> UNCONFIRMED  the host has changed, or a peer has recorded a later instance
 *  UNCONFIRMED -> ACCEPTED     enough peers have recorded a new instance
 *  UNCONFIRMED -> DUPLICATE    the recorded instance responds
 * </pre>
 */
public final class MemberInstances {
    private static final Logger LOG = LoggerFactory.getLogger(MemberInstances.class);
    private static final Metadata.Key<String> OWN =
            Metadata.Key.of("kvorum-instance", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> RECORDED =
            Metadata.Key.of("kvorum-recorded-instance", Metadata.ASCII_STRING_MARSHALLER);
    private static final long NOT_ACCEPTED = -1;

    private final Path file;
    private final MemberId self;
    private final Map<MemberId, Long> instances = new ConcurrentHashMap<>();
    private final AtomicReference<InstanceState> state = new AtomicReference<>(InstanceState.ACCEPTED);
    private volatile Runnable onChange = () -> {};

    public MemberInstances(Path file, MemberId self) {
        this.file = file;
        this.self = self;
        ChecksummedFile.read(file).stream()
                .flatMap(String::lines)
                .map(line -> line.split(" "))
                .forEach(words ->
                        instances.put(new MemberId(Long.parseUnsignedLong(words[0], 16)), Long.parseLong(words[1])));
    }

    /** @param callback runs on any thread when existing connections may belong to an invalid instance; must not block */
    public void whenChanged(Runnable callback) {
        onChange = callback;
    }

    public InstanceState state() {
        return Objects.requireNonNull(state.get());
    }

    public long of(MemberId member) {
        return instances.getOrDefault(member, 0L);
    }

    public void requireConfirmation() {
        if (state.compareAndSet(InstanceState.ACCEPTED, InstanceState.UNCONFIRMED)) {
            onChange.run();
        }
    }

    public void confirm(long instance) {
        record(self, instance);
        state.compareAndSet(InstanceState.UNCONFIRMED, InstanceState.ACCEPTED);
    }

    public void markDuplicate() {
        state.set(InstanceState.DUPLICATE);
    }

    /** Returns when this instance or a later one is stored. */
    void record(MemberId member, long instance) {
        note(member, instance);
        save();
    }

    private boolean note(MemberId member, long instance) {
        if (instance <= of(member)) {
            return false;
        }
        instances.merge(member, instance, Math::max);
        onChange.run();
        return true;
    }

    private synchronized void save() {
        ChecksummedFile.write(
                file,
                instances.entrySet().stream()
                        .map(each -> "%016x %s".formatted(each.getKey().value(), each.getValue()))
                        .sorted()
                        .collect(Collectors.joining("\n")));
    }

    /** Adds the headers with which the peer checks this member, and itself. */
    void describe(MemberId peer, Metadata headers) {
        headers.put(OWN, Long.toString(state() == InstanceState.ACCEPTED ? of(self) : NOT_ACCEPTED));
        headers.put(RECORDED, Long.toString(of(peer)));
    }

    /** Returns the reason to exchange no Raft messages with an authenticated peer; null for none. */
    @Nullable
    String rejectionOf(MemberId peer, Metadata headers) {
        if (number(headers, RECORDED, 0) > of(self)) {
            requireConfirmation();
        }
        long presented = number(headers, OWN, of(peer));
        if (state() != InstanceState.ACCEPTED) {
            return "member %s is not confirmed on its host".formatted(self);
        }
        if (presented < of(peer)) {
            return "member %s is not confirmed on its host".formatted(peer);
        }
        // This member was away when the others recorded it.
        if (note(peer, presented)) {
            Threads.start("member-instances", this::saveIfPossible);
        }
        return null;
    }

    private void saveIfPossible() {
        try {
            save();
        } catch (UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to record that a member has moved to another host");
        }
    }

    static long number(Metadata headers, Metadata.Key<String> key, long absent) {
        String text = headers.get(key);
        return text != null && text.matches("-?\\d{1,18}") ? Long.parseLong(text) : absent;
    }
}
