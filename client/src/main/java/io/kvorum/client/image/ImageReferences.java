package io.kvorum.client.image;

/** Takes image references apart as containerd does. Pure. */
public final class ImageReferences {
    private ImageReferences() {}

    /** Adds what containerd assumes: {@code nginx} is {@code docker.io/library/nginx:latest}. */
    public static String fullName(String image) {
        int slash = image.indexOf('/');
        String first = slash < 0 ? "" : image.substring(0, slash);
        boolean hasRegistry = first.contains(".") || first.contains(":") || first.equals("localhost");
        String name = hasRegistry ? image : "docker.io/" + image;
        if (name.startsWith("docker.io/") && name.indexOf('/', "docker.io/".length()) < 0) {
            name = "docker.io/library/" + name.substring("docker.io/".length());
        }
        return name.indexOf(':', name.lastIndexOf('/')) < 0 ? name + ":latest" : name;
    }

    /** Returns the full name without its tag and digest. */
    public static String repository(String image) {
        String name = fullName(image.split("@", 2)[0]);
        return name.substring(0, name.lastIndexOf(':'));
    }

    public static String registry(String image) {
        return repository(image).split("/", 2)[0];
    }
}
