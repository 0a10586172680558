package io.kvorum.localpath;

/**
 * A volume's directory on its node.
 *
 * @param root the storage path
 * @param name the path relative to the root; may contain slashes if the StorageClass has a {@code pathPattern}
 */
record VolumeDirectory(String root, String name) {
    private static final String OF_VOLUME = "pvc-";

    String path() {
        return root + "/" + name;
    }

    /** Returns true if the directory is named after the volume, which identifies it as a volume directory. */
    boolean isNamedAfterVolume() {
        return name.startsWith(OF_VOLUME) && name.indexOf('/') < 0;
    }
}
