package io.kvorum.snapshot.catalogue;

/**
 * The parameters for saving a snapshot.
 *
 * @param prefix the first part of its name
 * @param node the node that saves it, which is the second part
 * @param tokenHash identifies the cluster's token; empty if unknown
 * @param needsUpload true to record that the snapshot has yet to be uploaded
 */
public record SaveOptions(String prefix, String node, boolean isCompressed, String tokenHash, boolean needsUpload) {
    public SaveOptions(String prefix, String node, boolean isCompressed, String tokenHash) {
        this(prefix, node, isCompressed, tokenHash, false);
    }
}
