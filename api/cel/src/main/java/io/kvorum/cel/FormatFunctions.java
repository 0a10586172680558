package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.TEXT;
import static io.kvorum.cel.KubernetesFunctions.TEXTS;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import io.kvorum.apimachinery.naming.Names;
import io.kvorum.cel.Functions.Parameter;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The CEL format library, which validates strings against named formats. Stateless. */
final class FormatFunctions {
    private static final Pattern UUID =
            Pattern.compile("(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}");

    /** @param errors returns the errors; empty for a valid string */
    private record Format(String name, Function<String, List<String>> errors) {
        Optional<List<String>> validate(String text) {
            return Optional.of(errors.apply(text)).filter(each -> !each.isEmpty());
        }
    }

    private static final Parameter<Format> FORMAT =
            new Parameter<>(OpaqueType.create("kubernetes.NamedFormat"), Format.class);

    private FormatFunctions() {}

    static void addTo(Functions functions) {
        Map<String, Format> formats = formats();
        formats.forEach((name, format) -> functions.constant("format." + name, FORMAT.cel(), () -> format));
        functions
                .global(
                        "format.named",
                        OptionalType.create(FORMAT.cel()),
                        TEXT,
                        name -> Optional.ofNullable(formats.get(name)))
                .member("validate", OptionalType.create(TEXTS), FORMAT, TEXT, Format::validate);
    }

    private static Map<String, Format> formats() {
        Map<String, Function<String, List<String>>> checks = new TreeMap<>(Map.of(
                "dns1123Label", Names::dns1123Label,
                "dns1123Subdomain", Names::dns1123Subdomain,
                "dns1035Label", Names::dns1035Label,
                "qualifiedName", Names::qualified,
                "labelValue", Names::labelValue));
        checks.put("dns1123LabelPrefix", text -> Names.dns1123Label(asWhole(text)));
        checks.put("dns1123SubdomainPrefix", text -> Names.dns1123Subdomain(asWhole(text)));
        checks.put("dns1035LabelPrefix", text -> Names.dns1035Label(asWhole(text)));
        checks.put("uri", text -> error(UrlFunctions.read(text).isPresent(), "invalid URI for request"));
        checks.put("uuid", text -> error(UUID.matcher(text).matches(), "does not match the UUID format"));
        checks.put("byte", text -> error(isBase64(text), "invalid base64"));
        checks.put("date", text -> error(isRead(text, LocalDate::parse), "invalid date"));
        checks.put("datetime", text -> error(isRead(text, OffsetDateTime::parse), "invalid datetime"));
        Map<String, Format> formats = new TreeMap<>();
        checks.forEach((name, check) -> formats.put(name, new Format(name, check)));
        return formats;
    }

    /** Converts a name prefix to a complete name for validation, because a prefix may end in a dash. */
    private static String asWhole(String prefix) {
        return prefix.length() > 1 && prefix.endsWith("-") ? prefix.substring(0, prefix.length() - 1) + "a" : prefix;
    }

    private static List<String> error(boolean isGood, String error) {
        return isGood ? List.of() : List.of(error);
    }

    private static boolean isRead(String text, Function<String, Object> reader) {
        try {
            return reader.apply(text) != null;
        } catch (DateTimeException e) {
            return false;
        }
    }

    private static boolean isBase64(String text) {
        try {
            Base64.getDecoder().decode(text);
            return !text.isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
