package io.kvorum.apimachinery.validation;

/** The path of a field as error messages show it, such as {@code spec.containers[0].env[1].name}. */
public record Place(String path) {
    public static final Place ROOT = new Place("");

    public static Place of(String... fields) {
        return new Place(String.join(".", fields));
    }

    public Place field(String name) {
        return new Place(path.isEmpty() ? name : path + "." + name);
    }

    public Place fields(String... names) {
        return field(String.join(".", names));
    }

    public Place index(int index) {
        return key(Integer.toString(index));
    }

    public Place key(String key) {
        return new Place(path + "[" + key + "]");
    }
}
