package io.kvorum.e2e.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Cuts the power at a random file change of an operation. The first cut of each step follows its acknowledgement, and measures how many
 * changes the step makes. Not thread-safe.
 */
final class PowerCuts {
    /** Interrupting the repetition of an operation tests its recovery too, and costs less than a full start. */
    private static final int MOST_CONSECUTIVE = 4;

    private final Lab lab;
    private final Random random;
    private final AcknowledgedWrites writes;
    private final Map<String, Integer> changesByStep = new HashMap<>();
    private final List<String> unreported = new ArrayList<>();
    private int remaining;
    /** The file changes before the cuts since the last report. */
    private int changesSoFar;

    /**
     * An interruptible part of an operation.
     *
     * @param files a regular expression for the files that it changes
     */
    record Step(String name, Host host, String files, Supplier<Host.Job> begin) {}

    PowerCuts(Lab lab, Random random, AcknowledgedWrites writes, int count) {
        this.lab = lab;
        this.random = random;
        this.writes = writes;
        this.remaining = count;
    }

    boolean hasRemaining() {
        return remaining > 0;
    }

    /** Returns a line for each cut since the last call. A round that failed before its cut uses one up too, so that the run ends. */
    List<String> report() {
        if (unreported.isEmpty()) {
            remaining--;
            return List.of("setup\tno cut");
        }
        List<String> lines = List.copyOf(unreported);
        unreported.clear();
        changesSoFar = 0;
        return lines;
    }

    /** Runs the step, cuts the power and restores it. Returns true if the step was acknowledged before the cut. */
    boolean once(Step step, Host writtenTo) throws IOException, InterruptedException {
        return cut(step, writtenTo, changesByStep.getOrDefault(step.name(), 0));
    }

    /** Like {@link #once}, but also interrupts the repetitions of the step, which may continue where it stopped. */
    boolean repeatedly(Step step, Host writtenTo) throws IOException, InterruptedException {
        int all = changesByStep.getOrDefault(step.name(), 0);
        for (int i = 0; i < MOST_CONSECUTIVE && hasRemaining(); i++) {
            if (cut(step, writtenTo, Math.max(all - changesSoFar, Math.min(all, 3)))) {
                return true;
            }
        }
        return false;
    }

    private boolean cut(Step step, Host writtenTo, int expectedChanges) throws IOException, InterruptedException {
        double fraction = random.nextDouble();
        int target = expectedChanges == 0 ? Integer.MAX_VALUE : 1 + (int) (fraction * expectedChanges);
        boolean commitsJournal = random.nextBoolean();
        Host host = step.host();
        Runnable freeze = lab.freezer(host.name());
        Thread writer = writes.startWriting(writtenTo);
        List<String> changes = List.of();
        Host.Job job;
        try (var activity = new FileActivity(host.path("/var/lib/rancher"), step.files())) {
            job = step.begin().get();
            long end = System.nanoTime() + Host.LIMIT.toNanos();
            while (changes.size() < target && !job.isAcknowledged()) {
                assertThat(end - System.nanoTime())
                        .as("time left for " + step.name())
                        .isPositive();
                changes = activity.poll();
            }
            freeze.run();
        } finally {
            writer.interrupt();
            writer.join(Host.LIMIT);
        }
        boolean isAcknowledged = job.isAcknowledged();
        if (commitsJournal) {
            commitJournal(host);
        }
        lab.powerOff(host.name());
        remaining--;
        changesSoFar += changes.size();
        if (expectedChanges == 0) {
            changesByStep.put(step.name(), changes.size());
        }
        unreported.add("%s\t%s\tchange %d of %d\t%s\tjournal %s\t%d writes"
                .formatted(
                        step.name(),
                        isAcknowledged ? "after" : "inside",
                        changes.size(),
                        changesByStep.get(step.name()),
                        changes.isEmpty() ? "-" : changes.getLast(),
                        commitsJournal ? "committed" : "dropped",
                        writes.names().size()));
        host.powerOn();
        return isAcknowledged;
    }

    /** Syncing any new file makes all earlier creations and renames durable, but not the content of those files. */
    private static void commitJournal(Host host) throws IOException {
        try (var file =
                FileChannel.open(Files.createTempFile(host.path("/var/log"), "commit", ""), StandardOpenOption.WRITE)) {
            file.force(true);
        }
    }
}
