package io.kvorum.apimachinery.validation;

/** The path of a field as error messages show it, such as {@code spec.containers[0].env[1].name}. */
public record ValidationPath(String path) {
    public static final ValidationPath ROOT = new ValidationPath("");

    public static ValidationPath of(String... fields) {
        return new ValidationPath(String.join(".", fields));
    }

    public ValidationPath field(String name) {
        return new ValidationPath(path.isEmpty() ? name : path + "." + name);
    }

    public ValidationPath fields(String... names) {
        return field(String.join(".", names));
    }

    public ValidationPath index(int index) {
        return key(Integer.toString(index));
    }

    public ValidationPath key(String key) {
        return new ValidationPath(path + "[" + key + "]");
    }
}
