package io.kvorum.status.doctor.facts;

import java.util.List;

/**
 * The result of writing, reading, listing and deleting a file in a target of snapshots or backups.
 *
 * @param target such as {@code the backup target /mnt/usb}
 * @param failure the step that failed, with the reason; empty if there is none
 * @param endlessVersions the consequences of versioning without an expiry; empty if it has none
 * @param notes on versioning that needs no action
 */
public record TargetTrial(String target, String failure, String endlessVersions, List<String> notes) {}
