package io.kvorum.backups;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.backups.storage.StorageTrial;
import io.kvorum.files.Directories;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.restic.BackupFailed;
import io.kvorum.snapshot.s3.BucketVersioning;
import io.kvorum.snapshot.s3.S3Settings;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.Snapshots;
import io.kvorum.status.doctor.facts.TargetTrial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Tries all targets of snapshots and backups at once, for {@code k3s doctor}. A drill writes to none. Thread-safe. */
record TargetTrials(BackupContext context, Path scratch) implements Endpoint {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private interface Trial {
        TargetTrial run(StorageTrial trial) throws IOException;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        List<Supplier<TargetTrial>> results = new ArrayList<>();
        if (!context.settings().isDrill()) {
            if (context.server().snapshots().isForS3()) {
                results.add(inBucket("the bucket of the snapshots", S3Options::settings));
            }
            for (BackupTarget target : context.targetsInUse()) {
                String subject = "the backup target " + target;
                results.add(target.isS3() ? inBucket(subject, target::s3Settings) : onServers(subject, target));
            }
        }
        ServerJson.respond(exchange, 200, results.stream().map(Supplier::get).toList());
    }

    private Supplier<TargetTrial> inBucket(String subject, Function<S3Options, S3Settings> settings) {
        return start(subject, trial -> {
            S3Options options = Snapshots.resolve(
                    context.server().snapshots().s3(), context.server().api());
            Directories.createPrivate(scratch);
            return describe(subject, trial.inBucket(settings.apply(options), scratch));
        });
    }

    private Supplier<TargetTrial> onServers(String subject, BackupTarget target) {
        return start(subject, trial -> {
            try (OpenTarget open = context.targets().open(target)) {
                for (Location location : open.writable()) {
                    trial.in(location.server(), location.files());
                }
            }
            return new TargetTrial(subject, "", "", List.of());
        });
    }

    private static Supplier<TargetTrial> start(String subject, Trial work) {
        var trial = new StorageTrial();
        BoundedCall<TargetTrial> call = BoundedCall.start(LIMIT, () -> work.run(trial));
        return () -> {
            try {
                return call.result();
            } catch (ExecutionException e) {
                String reason = BackupFailed.describe(Objects.requireNonNullElse(e.getCause(), e));
                return new TargetTrial(subject, "%s failed: %s".formatted(trial.step(), reason), "", List.of());
            }
        };
    }

    static TargetTrial describe(String subject, BucketVersioning versioning) {
        String place =
                versioning.lock().isEmpty() ? subject : "%s, which has %s,".formatted(subject, versioning.lock());
        UnaryOperator<String> kept = time ->
                "Deleted files stay in %s %s. Until they are removed, the retention frees no space, and after a token rotation the old token still opens the noncurrent version of its key."
                        .formatted(place, time);
        return switch (versioning.deleted()) {
            case REMOVED -> new TargetTrial(subject, "", "", List.of());
            case PROBABLY_REMOVED ->
                noting(
                        subject,
                        "The provider of %s does not reveal its versioning; a deletion showed no sign of it."
                                .formatted(subject));
            case EXPIRED_LATER ->
                noting(subject, kept.apply("for at least %d days".formatted(versioning.expiryDays())));
            case KEPT_FOR_UNKNOWN_TIME ->
                noting(
                        subject,
                        kept.apply("as noncurrent versions")
                                + " Its lifecycle rules are not readable; check that one expires noncurrent versions.");
            case KEPT_FOREVER -> new TargetTrial(subject, "", kept.apply("forever"), List.of());
        };
    }

    private static TargetTrial noting(String subject, String note) {
        return new TargetTrial(subject, "", "", List.of(note));
    }
}
