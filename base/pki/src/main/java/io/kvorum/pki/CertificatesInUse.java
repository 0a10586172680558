package io.kvorum.pki;

import io.kvorum.files.FileDamage;
import io.kvorum.model.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Tracks the leaf certificates that a process uses, so that they can be renewed while it runs. Thread-safe. */
final class CertificatesInUse {
    /** Parsing a key and verifying a chain are costly, so unchanged files are checked only this often. */
    private static final Duration RECHECK = Duration.ofHours(1);

    private final InstantSource clock;
    private final Map<Path, Kept> kept = new LinkedHashMap<>();

    CertificatesInUse(InstantSource clock) {
        this.clock = clock;
    }

    /** One leaf certificate and the key managers that present it. */
    private static final class Kept {
        private final LeafFiles files;
        private CertificateAuthority authority;
        private LeafProfile profile;
        private Identity identity;
        private final List<ReloadableKeyManager> shownBy = new ArrayList<>();
        private Bytes checkedContent = Bytes.EMPTY;
        private Instant checkedAt = Instant.EPOCH;

        Kept(LeafFiles files, CertificateAuthority authority, LeafProfile profile, Identity identity) {
            this.files = files;
            this.authority = authority;
            this.profile = profile;
            this.identity = identity;
        }

        boolean renewUnlessChecked(InstantSource clock) {
            Instant now = clock.instant();
            Bytes content = Bytes.wrap(FileDamage.read(files.certificateFile()))
                    .concat(Bytes.wrap(FileDamage.read(files.keyFile())));
            if (!content.isEmpty()
                    && content.equals(checkedContent)
                    && Duration.between(checkedAt, now).abs().compareTo(RECHECK) < 0) {
                SecretFile.rejectIfReadableByOthers(files.keyFile());
                return false;
            }
            boolean isRenewed = renew(clock);
            checkedContent = isRenewed ? Bytes.EMPTY : content;
            checkedAt = now;
            return isRenewed;
        }

        boolean renew(InstantSource clock) {
            Identity now = files.ensure(authority, profile, clock.instant());
            if (now.certificate().equals(identity.certificate())) {
                return false;
            }
            identity = now;
            shownBy.forEach(manager -> manager.replace(now));
            return true;
        }
    }

    synchronized Identity ensure(LeafFiles files, CertificateAuthority authority, LeafProfile profile) {
        Kept known = kept.get(files.certificateFile());
        if (known == null) {
            known = new Kept(files, authority, profile, files.ensure(authority, profile, clock.instant()));
            kept.put(files.certificateFile(), known);
            return known.identity;
        }
        known.authority = authority;
        known.profile = profile;
        known.renew(clock);
        return known.identity;
    }

    synchronized ReloadableKeyManager live(Identity identity) {
        Kept known = kept.values().stream()
                .filter(each -> each.identity.certificate().equals(identity.certificate()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("not a leaf certificate of this server: " + identity));
        var manager = new ReloadableKeyManager(known.identity);
        known.shownBy.add(manager);
        return manager;
    }

    synchronized boolean contains(Path certificateFile) {
        Path wanted = certificateFile.toAbsolutePath().normalize();
        return kept.keySet().stream()
                .anyMatch(file -> file.toAbsolutePath().normalize().equals(wanted));
    }

    synchronized List<Path> renewDue() {
        List<Path> renewed = new ArrayList<>();
        Queue<Kept> remaining = new ArrayDeque<>(kept.values());
        try {
            for (Kept leaf : kept.values()) {
                if (leaf.renewUnlessChecked(clock)) {
                    renewed.add(leaf.files.certificateFile());
                }
                remaining.remove();
            }
        } finally {
            // A failure also prevents the renewal of all later certificates.
            remaining.forEach(leaf -> leaf.shownBy.forEach(ReloadableKeyManager::countRenewalFailure));
        }
        return renewed;
    }
}
