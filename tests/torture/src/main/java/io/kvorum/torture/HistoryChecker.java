package io.kvorum.torture;

import io.kvorum.simulation.linearizability.Call;
import io.kvorum.simulation.linearizability.CheckResult;
import io.kvorum.simulation.linearizability.LinearizabilityChecker;
import io.kvorum.simulation.linearizability.Transactions;
import io.kvorum.torture.client.Clients;
import io.kvorum.torture.history.Operation;
import io.kvorum.torture.history.Operation.Echo;
import io.kvorum.torture.history.Operation.Life;
import io.kvorum.torture.history.Operation.Versioned;
import io.kvorum.torture.history.OperationLog;
import io.kvorum.torture.history.OperationLog.LeaseStory;
import io.kvorum.torture.history.RunStatistics;
import io.kvorum.torture.history.Violations;
import io.kvorum.torture.history.WatchHistory.Deletion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks the clients' history against the store's guarantees at the end of a round. Not thread-safe. */
final class HistoryChecker {
    private static final long MAX_STEPS = 3_000_000;

    private final OperationLog book;
    private final Violations verdict;
    private final RunStatistics tally;
    private final List<Operation> deeds;
    private final List<Operation> answered;
    private final Map<String, NavigableMap<Long, Optional<String>>> values;

    HistoryChecker(OperationLog book, RunStatistics tally) {
        this.book = book;
        this.verdict = book.verdict();
        this.tally = tally;
        this.deeds = book.deeds();
        this.answered = deeds.stream().filter(deed -> deed.echo() != null).toList();
        this.values = book.chronicle().values();
    }

    void judge() {
        List<Long> gaps = book.chronicle().gaps();
        if (!gaps.isEmpty()) {
            verdict.broken("every revision is delivered to some watcher", "no watcher received " + gaps);
        }
        answered.forEach(this::matchesHistory);
        eachWriteHappensOnce();
        nothingIsOlderThanWhatWasAnswered();
        membersDoNotGoBack();
        banksAreWhole();
        leasesLast();
        groupsAreLinearizable();
    }

    private static Echo echo(Operation deed) {
        Echo echo = deed.echo();
        if (echo == null) {
            throw new IllegalStateException("no response: " + deed);
        }
        return echo;
    }

    /** Checks that the values read or written match the history at the response's revision. */
    private void matchesHistory(Operation deed) {
        Echo echo = echo(deed);
        Transactions.Input input = deed.input();
        if (echo.succeeded()) {
            input.writes().forEach((key, value) -> {
                Optional<Versioned> found = at(key, echo.revision());
                boolean isThere = found.map(Versioned::value).equals(value);
                boolean isNow = found.isEmpty() || found.get().modRevision() == echo.revision();
                if (!isThere || !isNow) {
                    verdict.broken(
                            "an acknowledged write is in the history at its revision",
                            "%s, but the history has %s".formatted(deed, found));
                }
            });
        }
        for (int i = 0; i < input.reads().size(); i++) {
            Optional<Versioned> found = at(input.reads().get(i), echo.revision());
            if (!echo.values().get(i).equals(found)) {
                verdict.broken(
                        "a read returns the state of the history at its revision",
                        "%s, but the history has %s".formatted(deed, found));
            }
        }
    }

    private Optional<Versioned> at(String key, long revision) {
        NavigableMap<Long, Optional<String>> history = values.get(key);
        if (history == null) {
            return Optional.empty();
        }
        Map.Entry<Long, Optional<String>> entry = history.floorEntry(revision);
        return entry == null ? Optional.empty() : entry.getValue().map(value -> new Versioned(value, entry.getKey()));
    }

    private void eachWriteHappensOnce() {
        Map<String, Long> writtenAt = new HashMap<>();
        values.forEach((key, history) -> history.forEach((revision, value) -> value.ifPresent(present -> {
            Long earlier = key.contains("/lease/") ? null : writtenAt.putIfAbsent(present, revision);
            if (earlier != null) {
                verdict.broken(
                        "a call happens at most once",
                        "%s was written to %s at revision %d and again at %d"
                                .formatted(present, key, earlier, revision));
            }
        })));
        for (Operation deed : answered) {
            if (!echo(deed).succeeded()) {
                deed.input()
                        .writes()
                        .values()
                        .forEach(value -> value.map(writtenAt::get)
                                .ifPresent(revision -> verdict.broken(
                                        "a transaction that failed writes nothing",
                                        "%s, but it wrote at revision %d".formatted(deed, revision))));
            }
        }
    }

    /** Checks real-time order: a call made after another's response has no earlier revision, and a write has a later one. */
    private void nothingIsOlderThanWhatWasAnswered() {
        NavigableMap<Long, Operation> newestAnswered = new TreeMap<>();
        Operation newest = null;
        for (Operation deed : answered.stream()
                .sorted(Comparator.comparingLong(Operation::answeredAt))
                .toList()) {
            if (newest == null || echo(deed).revision() > echo(newest).revision()) {
                newest = deed;
            }
            newestAnswered.put(deed.answeredAt(), newest);
        }
        for (Operation deed : answered) {
            Map.Entry<Long, Operation> before = newestAnswered.lowerEntry(deed.calledAt());
            if (before == null || deed.isSerializable()) {
                continue;
            }
            long known = echo(before.getValue()).revision();
            boolean wrote = deed.isWrite()
                    && echo(deed).succeeded()
                    && deed.input().writes().values().stream().anyMatch(Optional::isPresent);
            if (echo(deed).revision() < known || (wrote && echo(deed).revision() == known)) {
                verdict.broken(
                        "no response is older than an earlier response",
                        "%s after %s".formatted(deed, before.getValue()));
            }
        }
    }

    /** Checks that the revisions that one process incarnation returns to one client never decrease. */
    private void membersDoNotGoBack() {
        Map<String, Operation> latest = new HashMap<>();
        for (Operation deed : answered.stream()
                .sorted(Comparator.comparingLong(Operation::calledAt))
                .toList()) {
            Optional<Life> life = deed.life();
            if (life.isPresent()) {
                Operation before = latest.put(deed.client() + " " + life.get(), deed);
                if (before != null && echo(before).revision() > echo(deed).revision()) {
                    verdict.broken("a member's revision never decreases", "%s after %s".formatted(deed, before));
                }
            }
        }
    }

    private void banksAreWhole() {
        for (Operation deed : answered) {
            List<Optional<String>> read = echo(deed).values().stream()
                    .map(each -> each.map(Versioned::value))
                    .toList();
            if (!deed.group().contains("/bank") || read.stream().allMatch(Optional::isEmpty)) {
                continue;
            }
            boolean isWhole = read.stream().allMatch(Optional::isPresent)
                    && read.stream().mapToInt(Clients::amount).sum() == Clients.wholeBank();
            if (!isWhole) {
                verdict.broken("transactions are atomic", "the sum is wrong: " + deed);
            }
        }
    }

    private void leasesLast() {
        Map<String, Deletion> deletions = book.chronicle().deletions();
        for (LeaseStory story : book.leases()) {
            Deletion deletion = deletions.get(story.key());
            long end = story.renewedAt() + story.ttlSeconds() * 1_000_000_000L;
            if (deletion != null && deletion.heardAt() < end && deletion.heardAt() < story.givenUpAt()) {
                verdict.broken(
                        "a lease lasts at least its TTL",
                        "%s expired %d ms early, at revision %d"
                                .formatted(story, (end - deletion.heardAt()) / 1_000_000, deletion.revision()));
            }
        }
    }

    private void groupsAreLinearizable() {
        Map<String, List<Operation>> groups = new TreeMap<>();
        deeds.stream()
                .filter(deed -> !deed.isSerializable())
                .forEach(deed -> groups.computeIfAbsent(deed.group(), _ -> new ArrayList<>())
                        .add(deed));
        var checker = new LinearizabilityChecker<>(new Transactions(), MAX_STEPS);
        groups.forEach((group, members) -> {
            switch (checker.check(history(members))) {
                case CheckResult.Linearizable<Transactions.Input, Transactions.Output> _ -> {}
                case CheckResult.Undecided<Transactions.Input, Transactions.Output> _ ->
                    tally.note("histories too complex to check");
                case CheckResult.Violated<Transactions.Input, Transactions.Output> violated ->
                    verdict.broken(
                            "the history of each group of keys is linearizable",
                            "%s: after %d linearizable calls, none of these can come next: %s"
                                    .formatted(group, violated.longest().size(), violated.stuck()));
            }
        });
    }

    /**
     * Omits writes with an unknown outcome whose value was never observed, which shortens the search considerably. This is sound because
     * every call that fails on a key's value also reads that key.
     */
    private static List<Call<Transactions.Input, Transactions.Output>> history(List<Operation> group) {
        Set<String> seen = new HashSet<>();
        group.stream()
                .map(Operation::echo)
                .filter(echo -> echo != null)
                .forEach(echo -> echo.values().forEach(value -> value.ifPresent(present -> seen.add(present.value()))));
        List<Call<Transactions.Input, Transactions.Output>> history = new ArrayList<>();
        for (Operation deed : group) {
            Echo echo = deed.echo();
            if (echo != null) {
                history.add(new Call<>(deed.input(), echo.output(), deed.calledAt(), deed.answeredAt()));
            } else if (mayHaveBeenSeen(deed, seen)) {
                history.add(Call.unanswered(deed.input(), deed.calledAt()));
            }
        }
        return history;
    }

    private static boolean mayHaveBeenSeen(Operation deed, Set<String> seen) {
        return deed.input().writes().values().stream().anyMatch(value -> value.isEmpty() || seen.contains(value.get()));
    }
}
