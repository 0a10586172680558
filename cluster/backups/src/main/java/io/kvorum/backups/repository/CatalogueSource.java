package io.kvorum.backups.repository;

import io.kvorum.backups.storage.BackupTarget;
import java.io.IOException;

/** Opens the catalogue of a configured target. The caller closes it. */
public interface CatalogueSource {
    BackupCatalogue open(BackupTarget target) throws IOException, InterruptedException;
}
