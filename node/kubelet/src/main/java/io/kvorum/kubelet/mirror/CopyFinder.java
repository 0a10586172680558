package io.kvorum.kubelet.mirror;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.client.image.NodeImages;
import io.kvorum.kubelet.desired.PodSource;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.SiteImages;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Selects the version of an image that the site has for a workload, and gets it onto this node. Thread-safe. */
final class CopyFinder implements SiteImages {
    private static final Duration PLAN_DELAY = Duration.ofSeconds(2);

    /** The revision of a version that only has the image's name. It matches no pod. */
    private static final String NEVER_RAN = "?";

    /** @param expectsPlans true if a new pod's plan arrives promptly, and may name sources */
    record Site(PeerImages peers, PullTurns turns, ImageCopier copier, BooleanSupplier expectsPlans) {}

    private final KeptImages kept;
    private final LocalImages local;
    private final ImagePulls.SpareImages spare;
    private final Site site;

    CopyFinder(KeptImages kept, LocalImages local, ImagePulls.SpareImages spare, Site site) {
        this.kept = kept;
        this.local = local;
        this.spare = spare;
        this.site = site;
    }

    @Override
    public boolean requiresRegistry() {
        return kept.plan().requiresRegistry();
    }

    @Override
    public boolean isRollout(Pod pod, String image) {
        return lastRun(ImagePlan.Key.of(pod, image))
                .filter(run -> run.revision().equals(ImagePlan.Run.revisionOf(pod)))
                .isEmpty();
    }

    @Override
    public boolean mayHaveLaterImport(Pod pod, String image, String id) {
        return lastRun(ImagePlan.Key.of(pod, image))
                .filter(run -> run.version().isImported())
                .filter(run -> !run.version().digest().equals(id) || isRollout(pod, image))
                .isPresent();
    }

    @Override
    public Optional<Copy> laterImport(Pod pod, String image) throws InterruptedException {
        ImagePlan.Key key = ImagePlan.Key.of(pod, image);
        Optional<Holding.Content> own = local.describe(key).filter(content -> content.importMillis() > 0);
        if (own.isEmpty()) {
            return Optional.empty();
        }
        kept.noteOwnImport(key, own);
        long ownMillis = kept.importMillis(key, own.get().version());
        List<PeerImages.Peer> trusted = site.peers().ask(sources(key), key, null).stream()
                .filter(peer -> peer.trustedImportMillis() > ownMillis)
                .toList();
        return latestImport(key, trusted, true)
                .filter(run -> kept.importMillis(key, run.version()) > ownMillis
                        && !run.version().equals(own.get().version()))
                .map(run -> copyOf(pod, key, run));
    }

    @Override
    public Optional<Copy> find(Pod pod, String image) {
        ImagePlan.Key key = ImagePlan.Key.of(pod, image);
        return lastRun(key)
                .filter(run -> !run.version().isImported() && local.has(key, run.version()))
                .map(run -> copyOf(pod, key, run));
    }

    @Override
    public Optional<Copy> obtain(Pod pod, String image) throws InterruptedException {
        ImagePlan.Key key = ImagePlan.Key.of(pod, image);
        if (site.expectsPlans().getAsBoolean()
                && !PodSource.isFile(pod)
                && kept.of(key).isEmpty()
                && NodeImages.imagesOf(pod.getSpec()).contains(image)) {
            var _ = kept.await(PLAN_DELAY, plan -> KeptImages.wanted(plan, key));
        }
        return obtain(key, true).map(run -> copyOf(pod, key, run));
    }

    /** A rollout asks the registry, as it does upstream, where the tag may have changed. */
    private static Copy copyOf(Pod pod, ImagePlan.Key key, ImagePlan.Run run) {
        boolean isImported = run.version().isImported();
        return new Copy(
                run.version().reference(key.image()),
                isImported,
                run.isTrusted() && (isImported || run.revision().equals(ImagePlan.Run.revisionOf(pod))));
    }

    /** An imported image that has the name prevails over the one that last ran, because only an import can update it. */
    Optional<ImagePlan.Run> obtain(ImagePlan.Key key, boolean isForPod) throws InterruptedException {
        List<ImagePlan.Run> runs = Stream.concat(lastRun(key).stream(), kept.of(key).stream())
                .distinct()
                .toList();
        for (ImagePlan.Run run : runs) {
            if (!run.version().isImported() && hold(key, run, isForPod)) {
                return Optional.of(run);
            }
        }
        if (local.hasName(key)) {
            return Optional.empty();
        }
        List<PeerImages.Peer> offering = site.peers().ask(sources(key), key, null).stream()
                .filter(peer -> runs.isEmpty() || peer.isNamed())
                .toList();
        Optional<ImagePlan.Run> offered = latestImport(key, offering, isForPod);
        if (offered.isPresent()) {
            return offered;
        }
        for (ImagePlan.Run run : runs) {
            if (run.version().isImported() && hold(key, run, isForPod)) {
                return Optional.of(run);
            }
        }
        return kept.like(key).stream()
                .filter(run -> local.has(key, run.version()))
                .map(run -> new ImagePlan.Run(run.version(), NEVER_RAN, true))
                .findFirst();
    }

    /** Returns the first of the peers' images that can be copied, unless this node has a copy of a later import, whose node may be down. */
    private Optional<ImagePlan.Run> latestImport(ImagePlan.Key key, List<PeerImages.Peer> peers, boolean isForPod)
            throws InterruptedException {
        Optional<ImagePlan.Run> here = Stream.concat(lastRun(key).stream(), kept.of(key).stream())
                .filter(run -> kept.importMillis(key, run.version()) > 0 && local.has(key, run.version()))
                .max(Comparator.comparingLong(run -> kept.importMillis(key, run.version())));
        long hereMillis = here.map(run -> kept.importMillis(key, run.version())).orElse(0L);
        for (PeerImages.Peer peer : peers) {
            Holding.Content content = peer.holding().content();
            if (content != null
                    && (!content.version().isImported() || content.importMillis() >= hereMillis)
                    && copy(peer, key, content.version(), isForPod)) {
                kept.keep(key, new ImagePlan.Run(content.version(), NEVER_RAN, peer.isTrusted()));
                return kept.of(key);
            }
        }
        return here;
    }

    /** Returns true if this node has the version, if necessary after copying it. */
    boolean hold(ImagePlan.Key key, ImagePlan.Run run, boolean isForPod) throws InterruptedException {
        boolean isHere = local.has(key, run.version());
        List<PeerImages.Peer> peers = isHere ? List.of() : site.peers().ask(sources(key), key, run.version());
        for (PeerImages.Peer peer : peers) {
            isHere = isHere || copy(peer, key, run.version(), isForPod);
        }
        if (isHere) {
            kept.keep(key, run);
        }
        return isHere;
    }

    private boolean copy(PeerImages.Peer peer, ImagePlan.Key key, ImageVersion version, boolean isForPod)
            throws InterruptedException {
        Holding.Content content = peer.holding().content();
        if (content == null || !content.version().equals(version)) {
            return false;
        }
        kept.noteImport(key, version, peer.trustedImportMillis());
        return site.copier().copy(peer, key, isForPod);
    }

    @Override
    public void inTurn(ImagePlan.Key key, BooleanSupplier isNeeded, Runnable pull) throws InterruptedException {
        inTurn(key, isNeeded, true, pull);
    }

    void inTurn(ImagePlan.Key key, BooleanSupplier isNeeded, boolean isForPod, Runnable pull)
            throws InterruptedException {
        site.turns().run(key.image(), () -> site.peers().ask(sources(key), key, null), isNeeded, peers -> {
            // Only the registry knows which of the peers' versions is the current one.
            for (PeerImages.Peer peer : peers) {
                Holding.Content content = peer.holding().content();
                if (content != null && content.isNamed() && !content.version().isImported()) {
                    var _ = site.copier().copy(peer, key, isForPod);
                }
            }
            pull.run();
        });
    }

    /** Every node has the bundled images, which must not keep it from pulling the real ones. */
    Optional<ImagePlan.Run> lastRun(ImagePlan.Key key) {
        Optional<ImagePlan.Run> own = kept.of(key);
        return KeptImages.wanted(kept.plan(), key)
                .map(ImagePlan.Wanted::run)
                .map(run -> run.following(own))
                .or(() -> own)
                .filter(run -> !run.version().isImported() || !isBundled(key));
    }

    boolean isBundled(ImagePlan.Key key) {
        return spare.has(key.image()) || spare.standInFor(key.image()).isPresent();
    }

    private List<String> sources(ImagePlan.Key key) {
        return KeptImages.wanted(kept.plan(), key)
                .map(ImagePlan.Wanted::sources)
                .orElse(List.of());
    }
}
