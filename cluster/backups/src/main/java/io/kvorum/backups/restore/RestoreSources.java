package io.kvorum.backups.restore;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.linux.Errno;
import io.kvorum.restic.BackupFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The targets that a restore searches, and those that it has skipped, which may have the data too. Used for one order. */
public final class RestoreSources {
    private static final Pattern EXCEPTION = Pattern.compile("\\b(?:[a-z]\\w*\\.)+([A-Z]\\w*)Exception(: |$)");

    /** The exceptions whose message is only a name. */
    private static final List<String> WITHOUT_REASON = List.of("AccessDenied", "NoSuchFile", "UnknownHost");

    private final Consumer<String> progress;
    private final List<CopySelector.Target> available = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private boolean isDiskFull;

    public RestoreSources(Consumer<String> progress) {
        this.progress = progress;
    }

    public void add(CopySelector.Target target) {
        available.add(target);
    }

    public void skip(BackupTarget target, Exception failure) {
        String reason = EXCEPTION.matcher(BackupFailed.describe(failure)).replaceAll(RestoreSources::inWords);
        isDiskFull |= Errno.ENOSPC.matches(failure) || BackupFailed.isForSpace(failure);
        skipped.add(target + ": " + reason);
        progress.accept("skipping " + skipped.getLast());
    }

    public void requireAny() {
        if (available.isEmpty()) {
            throw new BackupFailed("no backup target is available" + (skipped.isEmpty() ? "" : remedy()));
        }
    }

    List<CopySelector.Target> available() {
        return List.copyOf(available);
    }

    /** @param backup empty for any */
    String missing(String claim, String backup) {
        return skipped.isEmpty()
                ? "no reachable backup%s has data of %s; see k3s backup list"
                        .formatted(backup.isEmpty() ? "" : " named " + backup, claim)
                : "failed to read a backup target that may have the data of " + claim + remedy();
    }

    /** The causes come last, because a long message is truncated. */
    private String remedy() {
        return "; %s, and run the command again (%s)"
                .formatted(
                        isDiskFull ? "free some space on the full disk" : "make the target available",
                        String.join("; ", skipped));
    }

    /** Omits the name of an exception, unless nothing else gives the reason. */
    private static String inWords(MatchResult exception) {
        String name = exception.group(1);
        return WITHOUT_REASON.contains(name) || exception.group(2).isEmpty()
                ? name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT) + " error" + exception.group(2)
                : "";
    }
}
