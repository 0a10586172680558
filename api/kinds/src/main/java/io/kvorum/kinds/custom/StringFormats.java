package io.kvorum.kinds.custom;

import com.google.re2j.Pattern;
import io.kvorum.apimachinery.naming.Names;
import io.kvorum.model.GoDuration;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.regex.BoundedRegex;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;

/**
 * Validates the string formats of OpenAPI schemas, accepting the same values as upstream. An unknown format accepts every value.
 * Stateless.
 */
final class StringFormats {
    private static final Pattern TIME =
            BoundedRegex.compile("([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(.\\d+)?(z|[+-]\\d\\d:\\d\\d)");
    private static final java.util.regex.Pattern AMOUNT = java.util.regex.Pattern.compile("(\\d+)\\s*([A-Za-zµ]+)");
    /** The names of each unit; the last one is the prefix of its longer names. */
    private static final List<List<String>> UNITS = List.of(
            List.of("ns", "nano"),
            List.of("us", "µs", "micro"),
            List.of("ms", "milli"),
            List.of("s", "sec"),
            List.of("m", "min"),
            List.of("h", "hr", "hour"),
            List.of("d", "day"),
            List.of("w", "wk", "week"));

    private static final Map<String, Predicate<String>> ALL = all();

    private StringFormats() {}

    static boolean isKnown(String format) {
        return format.equals("password") || ALL.containsKey(format.replace("-", ""));
    }

    static boolean fits(String format, String text) {
        Predicate<String> known = ALL.get(format.replace("-", ""));
        return known == null || known.test(text);
    }

    private static Map<String, Predicate<String>> all() {
        Map<String, Predicate<String>> all = new TreeMap<>();
        all.put("date", StringFormats::isDate);
        all.put("datetime", StringFormats::isDateTime);
        all.put("duration", StringFormats::isDuration);
        all.put("byte", StringFormats::isBase64);
        all.put("uri", StringFormats::isUri);
        all.put("email", StringFormats::isEmail);
        all.put(
                "ipv4",
                text -> text.contains(".")
                        && IpNetwork.address(withoutZeros(text)).isPresent());
        all.put("ipv6", text -> text.contains(":") && IpNetwork.address(text).isPresent());
        all.put(
                "cidr",
                text -> text.contains("/") && IpNetwork.cidr(withoutZeros(text)).isPresent());
        all.put("isbn", text -> isIsbn10(text) || isIsbn13(text));
        all.put("isbn10", StringFormats::isIsbn10);
        all.put("isbn13", StringFormats::isIsbn13);
        all.put("creditcard", StringFormats::isCreditCard);
        all.put("k8sshortname", text -> Names.dns1123Label(text).isEmpty());
        all.put("k8slongname", text -> Names.dns1123Subdomain(text).isEmpty());
        String letter = "[a-zA-Z0-9\\p{S}\\p{L}]";
        String label = letter + "(?:(?:" + letter + "|-){0,61}" + letter + ")?";
        Predicate<String> isHost =
                shape(letter + "(?:-?" + letter + "{0,62})?|(?:" + label + "\\.)+[a-zA-Z\\p{L}]{2,63}");
        all.put("hostname", text -> text.length() <= 255 && isHost.test(text));
        all.put("uuid", uuid("[0-9a-f]", "[0-9a-f]"));
        all.put("uuid3", uuid("3", "[0-9a-f]"));
        all.put("uuid4", uuid("4", "[89ab]"));
        all.put("uuid5", uuid("5", "[89ab]"));
        all.put("bsonobjectid", shape("[0-9a-fA-F]{24}"));
        String hex = "[0-9a-fA-F]{2}";
        String pair = hex + hex;
        all.put(
                "mac",
                shape("%1$s(?::%1$s){5}|%1$s(?::%1$s){7}|%1$s(?::%1$s){19}".formatted(hex)
                        + "|%1$s(?:-%1$s){5}|%1$s(?:-%1$s){7}|%1$s(?:-%1$s){19}".formatted(hex)
                        + "|%1$s(?:\\.%1$s){2}|%1$s(?:\\.%1$s){3}|%1$s(?:\\.%1$s){9}".formatted(pair)));
        all.put("ssn", shape("\\d{3}[- ]?\\d{2}[- ]?\\d{4}"));
        all.put("hexcolor", shape("#?(?:[0-9a-fA-F]{3}|[0-9a-fA-F]{6})"));
        String level = "\\s*(?:0|[1-9]\\d?|1\\d\\d?|2[0-4]\\d|25[0-5])\\s*";
        all.put("rgbcolor", shape("rgb\\(%1$s,%1$s,%1$s\\)".formatted(level)));
        return all;
    }

    private static Predicate<String> shape(String pattern) {
        Pattern compiled = BoundedRegex.compile(pattern);
        return compiled::matches;
    }

    private static Predicate<String> uuid(String version, String variant) {
        return shape(
                "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?%s[0-9a-f]{3}-?%s[0-9a-f]{3}-?[0-9a-f]{12}".formatted(version, variant));
    }

    private static boolean isDate(String text) {
        try {
            return text.length() == 10 && LocalDate.parse(text).getYear() >= 0;
        } catch (DateTimeException e) {
            return false;
        }
    }

    private static boolean isDateTime(String text) {
        String[] parts = text.toLowerCase(Locale.ROOT).split("t", -1);
        return parts.length >= 2 && isDate(parts[0]) && TIME.matches(parts[1]);
    }

    /** Accepts Go durations, and amounts with spelled-out units such as {@code 3 days}. */
    private static boolean isDuration(String text) {
        if (GoDuration.read(text).isPresent()) {
            return true;
        }
        List<MatchResult> amounts = AMOUNT.matcher(text).results().toList();
        return amounts.stream().allMatch(each -> each.group(1).length() < 19)
                && amounts.stream().anyMatch(each -> isUnit(each.group(2).toLowerCase(Locale.ROOT)));
    }

    private static boolean isUnit(String word) {
        return UNITS.stream().anyMatch(names -> names.contains(word) || word.startsWith(names.getLast()));
    }

    private static boolean isBase64(String text) {
        int end = text.endsWith("==") ? text.length() - 2 : text.endsWith("=") ? text.length() - 1 : text.length();
        return !text.isEmpty()
                && text.length() % 4 == 0
                && text.chars().limit(end).allMatch(each -> isAsciiLetterOrDigit(each) || each == '+' || each == '/');
    }

    private static boolean isAsciiLetterOrDigit(int each) {
        return each < 128 && Character.isLetterOrDigit(each);
    }

    /** Accepts an absolute URI or path. Like Go, it accepts characters that should be escaped, as in URI templates. */
    private static boolean isUri(String text) {
        try {
            if (text.matches("[^/]*//[^/?#]*[ \\\\^`{|}].*")) {
                return false; // these characters are not allowed in the host
            }
            return text.startsWith("/") || new URI(text.replaceAll("[ \"<>\\\\^`{|}]", "_")).isAbsolute();
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Returns true for an email address, optionally with a display name: {@code Ann <ann@example.com>}. */
    private static boolean isEmail(String text) {
        int start = text.indexOf('<');
        String address = start >= 0 && text.endsWith(">") ? text.substring(start + 1, text.length() - 1) : text.strip();
        int at = address.lastIndexOf('@');
        return at > 0
                && at < address.length() - 1
                && address.chars().noneMatch(each -> Character.isWhitespace(each) || "<>,;:()".indexOf(each) >= 0)
                && !address.contains("..")
                && !address.startsWith(".")
                && address.indexOf('@') == at;
    }

    /** Removes leading zeros, which are not significant, from the parts of an address. */
    private static String withoutZeros(String address) {
        return address.replaceAll("(?<![0-9a-fA-F:])0+(?=[0-9])", "");
    }

    private static boolean isIsbn10(String text) {
        String digits = text.replaceAll("[\\s-]+", "");
        if (!digits.matches("[0-9]{9}[0-9X]")) {
            return false;
        }
        int sum = 0;
        for (int i = 0; i < 10; i++) {
            sum += (i + 1) * (digits.charAt(i) == 'X' ? 10 : digits.charAt(i) - '0');
        }
        return sum % 11 == 0;
    }

    private static boolean isIsbn13(String text) {
        String digits = text.replaceAll("[\\s-]+", "");
        return digits.matches("[0-9]{13}") && weighted(digits, 1, 3) % 10 == 0;
    }

    private static int weighted(String digits, int... weights) {
        int sum = 0;
        for (int i = 0; i < digits.length(); i++) {
            sum += weights[i % weights.length] * (digits.charAt(i) - '0');
        }
        return sum;
    }

    /** Returns true for a credit card number. The last digit is a checksum; the first digits identify the issuer. */
    private static boolean isCreditCard(String text) {
        String digits = text.replaceAll("[^0-9]+", "");
        List<String> issuers = Arrays.asList(
                "4\\d{12}(\\d{3})?",
                "5[1-5]\\d{14}",
                "6(011|5\\d\\d)\\d{12}",
                "3[47]\\d{13}",
                "3(0[0-5]|[68]\\d)\\d{11}",
                "(2131|1800|35\\d{3})\\d{11}");
        int sum = 0;
        for (int i = 0; i < digits.length(); i++) {
            int digit = digits.charAt(digits.length() - 1 - i) - '0';
            int doubled = i % 2 == 0 ? digit : 2 * digit;
            sum += doubled > 9 ? doubled - 9 : doubled;
        }
        return sum % 10 == 0 && issuers.stream().anyMatch(digits::matches);
    }
}
