package io.kvorum.localpath;

/**
 * A volume's folder on its node.
 *
 * @param root the folder for volumes
 * @param name below it; with slashes in it where a class names folders after their claims
 */
record Place(String root, String name) {
    private static final String OF_VOLUME = "pvc-";

    String path() {
        return root + "/" + name;
    }

    /** Whether the folder has the volume's own name, which tells that it is one. */
    boolean isNamedAfterVolume() {
        return name.startsWith(OF_VOLUME) && name.indexOf('/') < 0;
    }
}
