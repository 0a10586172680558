package io.kvorum.jraft;

import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An in-process member under test, with its state machine. */
public final class TestMember implements AutoCloseable {
    public static final Duration SOON = Duration.ofSeconds(10);

    public final MemberId id;
    final InetSocketAddress address;
    public final Path directory;
    public final JournalStateMachine machine;
    public final JRaftLog log;

    private TestMember(JRaftLogConfig config) {
        this.id = config.self();
        this.address = config.bind();
        this.directory = config.directory().getParent();
        this.machine = new JournalStateMachine(directory.resolve("state"));
        this.log = JRaftLog.open(config);
    }

    public static TestMember start(JRaftLogConfig config) {
        var member = new TestMember(config);
        member.log.start(member.machine);
        return member;
    }

    static TestMember startMoved(JRaftLogConfig config) {
        var member = new TestMember(config);
        member.log.requireConfirmation();
        member.log.start(member.machine);
        return member;
    }

    public static JRaftLogConfig config(Path directory, Member self, List<Member> initial, PeerSecurity security) {
        return new JRaftLogConfig(
                directory.resolve("raft"),
                self.id(),
                self.peerAddress(),
                self.peerAddress(),
                initial,
                JRaftLogConfig.Timings.DEFAULT,
                JRaftLogConfig.SNAPSHOT_ENTRIES,
                security,
                JRaftLogConfig.Limits.DEFAULT);
    }

    static JRaftLogConfig snapshotEvery(int entries, JRaftLogConfig c) {
        return new JRaftLogConfig(
                c.directory(),
                c.self(),
                c.bind(),
                c.advertised(),
                c.initialMembers(),
                c.timings(),
                entries,
                c.security(),
                c.limits());
    }

    /** Sets an election timeout so long that only a transfer changes the leader, even on a busy host. */
    static JRaftLogConfig patient(JRaftLogConfig c) {
        return new JRaftLogConfig(
                c.directory(),
                c.self(),
                c.bind(),
                c.advertised(),
                c.initialMembers(),
                new JRaftLogConfig.Timings(c.timings().heartbeat(), Duration.ofSeconds(4)),
                c.snapshotEntries(),
                c.security(),
                c.limits());
    }

    /** The same member at another address. */
    public static JRaftLogConfig movedTo(InetSocketAddress address, JRaftLogConfig c) {
        return new JRaftLogConfig(
                c.directory(),
                c.self(),
                address,
                address,
                c.initialMembers(),
                c.timings(),
                c.snapshotEntries(),
                c.security(),
                c.limits());
    }

    public static Member voter(long id) {
        return new Member(new MemberId(id), FreePorts.address(), false);
    }

    public Member asLearner() {
        return new Member(id, address, true);
    }

    public boolean leads() {
        return log.leadership().isSelf();
    }

    public void awaitLead() {
        Eventually.until("member " + id + " leads", this::leads);
    }

    /** Proposes and waits until this member applied it. */
    public void write(String entry) {
        Eventually.until("'" + entry + "' is written by " + id, () -> isWritten(entry));
    }

    /** Proposes the entry once. Returns false if it was rejected, for example by a former leader. */
    public boolean isWritten(String entry) {
        var proposal = new TestProposal(entry);
        log.propose(proposal);
        Eventually.until(
                "answer for " + entry,
                () -> machine.contains(entry) || proposal.rejection().isDone());
        return machine.contains(entry);
    }

    /** All written entries without duplicates, which arise when a write with an unknown outcome is retried. */
    List<String> written() {
        return machine.entries().stream().distinct().toList();
    }

    public void awaitEntry(String entry) {
        Eventually.until("member " + id + " has '" + entry + "'", () -> machine.contains(entry));
    }

    @Override
    public void close() {
        log.close();
    }
}
