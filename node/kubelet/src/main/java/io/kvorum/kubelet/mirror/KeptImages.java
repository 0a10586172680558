package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.http.client.ServerJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * This node's plan, and the version of each workload's image that the node has. Both are stored, because a failover or a start after a
 * power failure cannot wait for a leader. A version outlasts the pods that ran it. Thread-safe.
 */
final class KeptImages {
    private static final Logger LOG = LoggerFactory.getLogger(KeptImages.class);

    /** Beyond this, the oldest entries that the plan does not have are forgotten. */
    private static final int MAX_ENTRIES = 500;

    record Entry(ImagePlan.Key key, ImagePlan.Run run) {
        Entry {
            Objects.requireNonNull(key);
            Objects.requireNonNull(run.version());
        }
    }

    record Stored(ImagePlan plan, List<Entry> entries, Map<String, Long> imports) {
        Stored {
            plan.wanted().forEach(wanted -> Objects.requireNonNull(wanted.key()));
        }
    }

    private final Path file;
    private final SequencedMap<ImagePlan.Key, ImagePlan.Run> runs = new LinkedHashMap<>();
    /** The times at which trusted nodes imported images, by name and ID. */
    private final SequencedMap<String, Long> imports = new LinkedHashMap<>();

    /** The runtime's time of each name when this process first saw it. */
    private final Map<String, Long> firstSeen = new HashMap<>();

    private volatile ImagePlan plan = ImagePlan.UNKNOWN;
    /** Belongs to the caller of {@link #save}. */
    private Stored saved;

    KeptImages(Path file) {
        this.file = file;
        this.saved = read(file).orElse(new Stored(plan, List.of(), Map.of()));
        this.plan = saved.plan();
        saved.entries().forEach(entry -> runs.put(entry.key(), entry.run()));
        imports.putAll(saved.imports());
    }

    private static Optional<Stored> read(Path file) {
        try {
            return FileDamage.text(file)
                    .map(text -> ServerJson.read(text.getBytes(StandardCharsets.UTF_8), Stored.class));
        } catch (JacksonException damaged) {
            LOG.atWarn().addKeyValue("file", file).log("ignoring a damaged image plan; the leader sends it again");
            return Optional.empty();
        }
    }

    ImagePlan plan() {
        return plan;
    }

    synchronized void follow(ImagePlan next) {
        plan = next;
        notifyAll();
    }

    /** Waits for a plan in which the function finds something, because a pod can arrive before its plan. */
    synchronized <T> Optional<T> await(Duration limit, Function<ImagePlan, Optional<T>> finder)
            throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        Optional<T> found = finder.apply(plan);
        while (found.isEmpty() && end - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            found = finder.apply(plan);
        }
        return found;
    }

    static Optional<ImagePlan.Wanted> wanted(ImagePlan plan, ImagePlan.Key key) {
        return plan.wanted().stream().filter(each -> each.key().equals(key)).findFirst();
    }

    synchronized Optional<ImagePlan.Run> of(ImagePlan.Key key) {
        return Optional.ofNullable(runs.get(key));
    }

    /** Returns what trusted nodes ran under the same name for the namespace's workloads, newest first. */
    List<ImagePlan.Run> like(ImagePlan.Key key) {
        return entries().reversed().stream()
                .filter(entry -> entry.key().namespace().equals(key.namespace())
                        && entry.key().image().equals(key.image()))
                .map(Entry::run)
                .filter(ImagePlan.Run::isTrusted)
                .toList();
    }

    synchronized List<Entry> entries() {
        return runs.entrySet().stream()
                .map(entry -> new Entry(entry.getKey(), entry.getValue()))
                .toList();
    }

    synchronized void keep(ImagePlan.Key key, ImagePlan.Run run) {
        ImagePlan.Run next = run.following(of(key));
        if (!next.equals(runs.get(key))) {
            runs.putLast(key, next);
        }
        if (runs.size() > MAX_ENTRIES) {
            runs.keySet().stream()
                    .filter(each -> wanted(plan, each).isEmpty())
                    .findFirst()
                    .ifPresent(runs::remove);
        }
    }

    synchronized void noteImport(ImagePlan.Key key, ImageVersion version, long millis) {
        if (millis > 0) {
            imports.putLast(importName(key, version), Math.max(millis, importMillis(key, version)));
        }
        if (imports.size() > MAX_ENTRIES) {
            imports.pollFirstEntry();
        }
    }

    /**
     * Notes the import that has the key's name on this node. At a start, a repair may have imported a known image again, which does not
     * make it the latest.
     */
    synchronized void noteOwnImport(ImagePlan.Key key, Optional<Holding.Content> named) {
        if (firstSeen.size() > MAX_ENTRIES) {
            firstSeen.clear();
        }
        long millis = named.map(Holding.Content::importMillis).orElse(0L);
        boolean isSinceStart = firstSeen.computeIfAbsent(key.image(), _ -> millis) != millis;
        named.map(Holding.Content::version)
                .filter(version -> isSinceStart || importMillis(key, version) == 0)
                .ifPresent(version -> noteImport(key, version, millis));
    }

    /** Returns 0 if the time is unknown. */
    synchronized long importMillis(ImagePlan.Key key, ImageVersion version) {
        return imports.getOrDefault(importName(key, version), 0L);
    }

    private static String importName(ImagePlan.Key key, ImageVersion version) {
        return key.image() + "@" + version.digest();
    }

    private synchronized Map<String, Long> imports() {
        return new LinkedHashMap<>(imports);
    }

    void retain(Predicate<Entry> isPresent) {
        entries().stream().filter(isPresent.negate()).forEach(this::forget);
    }

    private synchronized void forget(Entry entry) {
        runs.remove(entry.key(), entry.run());
    }

    /** Stores no pull secret. Only one thread calls it. */
    void save() {
        ImagePlan now = plan;
        List<ImagePlan.Wanted> wanted =
                now.wanted().stream().map(each -> each.with(null)).toList();
        var stored = new Stored(new ImagePlan(now.requiresRegistry(), wanted, now.offers()), entries(), imports());
        if (!stored.equals(saved)) {
            AtomicFile.write(file, new String(ServerJson.write(stored), StandardCharsets.UTF_8), "rw-------");
            saved = stored;
        }
    }
}
