package io.kvorum.kubelet.image;

import java.util.Locale;
import java.util.regex.Pattern;

/** Parses image references: an optional registry, a lower-case path, and an optional tag and digest. Pure. */
public final class ImageName {
    private static final String HOST =
            "(?:[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?(?:\\.[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?)*"
                    + "|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?";
    private static final String PART = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
    private static final Pattern NAME = Pattern.compile("(?:" + HOST + "/)?" + PART + "(?:/" + PART
            + ")*(?::[\\w][\\w.-]{0,127})?(?:@[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,})?");

    private ImageName() {}

    /** The error text for an invalid name. */
    static String problem(String name) {
        int slash = name.indexOf('/');
        String first = slash < 0 ? "" : name.substring(0, slash);
        boolean hasRegistry =
                first.contains(".") || first.contains(":") || first.equals("localhost") || !isLowerCase(first);
        String path = hasRegistry ? name.substring(slash + 1) : name;
        String repository = (slash < 0 ? "library/" : "") + path.split(":", -1)[0];
        return isLowerCase(repository)
                ? "invalid reference format"
                : "invalid reference format: repository name (%s) must be lowercase".formatted(repository);
    }

    private static boolean isLowerCase(String text) {
        return text.equals(text.toLowerCase(Locale.ROOT));
    }

    public static boolean isValid(String name) {
        return name.length() <= 512 && NAME.matcher(name).matches();
    }
}
