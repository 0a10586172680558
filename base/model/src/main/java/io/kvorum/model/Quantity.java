package io.kvorum.model;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/**
 * A resource quantity, such as {@code 100m}, {@code 1Gi} or {@code 1e3}. Immutable. Equality and order depend only on the amount, not on
 * the format.
 *
 * <p>As in upstream, the precision is 10^-9 (rounded away from zero) and the maximum is 2^63-1.
 */
public record Quantity(BigDecimal amount, Format format) implements Comparable<Quantity> {
    private static final BigDecimal LARGEST = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final int SMALLEST_SCALE = 9;
    private static final BigDecimal KIBI = BigDecimal.valueOf(1024);
    private static final String DECIMAL_SUFFIXES = "num kMGTPE";
    private static final String BINARY_SUFFIXES = "KMGTPE";
    private static final int UNIT_INDEX = DECIMAL_SUFFIXES.indexOf(' ');

    // Must be declared after the constants that the constructor reads.
    public static final Quantity ZERO = new Quantity(BigDecimal.ZERO, Format.DECIMAL_SI);

    /** The notation of a quantity. */
    public enum Format {
        /** A decimal suffix, as in {@code 1500m} or {@code 5M}. */
        DECIMAL_SI,
        /** A binary suffix, as in {@code 1536Mi}. */
        BINARY_SI,
        /** A decimal exponent, as in {@code 12e6}. */
        DECIMAL_EXPONENT
    }

    public Quantity {
        if (amount.scale() > SMALLEST_SCALE) {
            amount = amount.setScale(SMALLEST_SCALE, RoundingMode.UP);
        }
        if (amount.compareTo(LARGEST) > 0) {
            amount = LARGEST;
        }
        amount = amount.signum() == 0 ? BigDecimal.ZERO : amount.stripTrailingZeros();
    }

    /** The string is not a quantity. The message matches upstream's. */
    public static final class Malformed extends IllegalArgumentException {
        private final String problem;

        Malformed(String problem) {
            super(problem);
            this.problem = problem;
        }

        public String problem() {
            return problem;
        }

        static Malformed shape() {
            return new Malformed(
                    "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'");
        }

        static Malformed suffix() {
            return new Malformed("unable to parse quantity's suffix");
        }
    }

    public static Quantity of(long units) {
        return new Quantity(BigDecimal.valueOf(units), Format.DECIMAL_SI);
    }

    public static Quantity ofBytes(long bytes) {
        return new Quantity(BigDecimal.valueOf(bytes), Format.BINARY_SI);
    }

    /** @throws Malformed with upstream's message if the text is not a quantity */
    public static Quantity parse(String text) {
        if (text.isEmpty()) {
            throw Malformed.shape();
        }
        int end = numberEnd(text);
        BigDecimal number = number(text.substring(0, end));
        String suffix = text.substring(end);
        if (suffix.length() == 2 && suffix.charAt(1) == 'i') {
            return binary(number, suffix.charAt(0));
        }
        return new Quantity(
                number.scaleByPowerOfTen(powerOfTen(suffix)),
                isExponent(suffix) ? Format.DECIMAL_EXPONENT : Format.DECIMAL_SI);
    }

    /**
     * Returns the text that the API stores for a quantity, which is normally the canonical form. If the given digits are already the
     * canonical ones, the given spelling is kept, as in upstream: for example {@code 1.125} or {@code +1}.
     *
     * @throws Malformed with upstream's message if the text is not a quantity
     */
    public static String normalize(String text) {
        Quantity quantity = parse(text);
        int end = numberEnd(text);
        BigDecimal number = number(text.substring(0, end)).abs();
        String digits = number.unscaledValue().toString();
        String suffix = text.substring(end);
        boolean isKept;
        if (quantity.format == Format.BINARY_SI) {
            int suffixDigits = 3 * (BINARY_SUFFIXES.indexOf(suffix.charAt(0)) + 1);
            isKept = number.scale() == 0 && digits.length() + suffixDigits < 15 && number.longValue() % 8 != 0;
        } else {
            int exponent = powerOfTen(suffix) - number.scale();
            isKept = digits.length() <= 18
                    && exponent >= -SMALLEST_SCALE
                    && exponent % 3 == 0
                    && !digits.endsWith("000");
        }
        return isKept && number.compareTo(BigDecimal.ONE) >= 0 ? text : quantity.toString();
    }

    private static boolean isExponent(String suffix) {
        return suffix.length() > 1 && (suffix.charAt(0) == 'e' || suffix.charAt(0) == 'E');
    }

    private static int powerOfTen(String suffix) {
        return isExponent(suffix) ? exponent(suffix.substring(1)) : decimalExponent(suffix);
    }

    private static int numberEnd(String text) {
        int at = !text.isEmpty() && "+-".indexOf(text.charAt(0)) >= 0 ? 1 : 0;
        while (at < text.length() && (isDigit(text.charAt(at)) || text.charAt(at) == '.')) {
            at++;
        }
        return at;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static BigDecimal number(String digits) {
        if (digits.indexOf('.') != digits.lastIndexOf('.')) {
            throw Malformed.shape();
        }
        // Upstream reads a missing number, as in "Gi", as zero.
        return digits.chars().anyMatch(c -> isDigit((char) c)) ? new BigDecimal(digits) : BigDecimal.ZERO;
    }

    private static int exponent(String digits) {
        String unsigned = digits.startsWith("-") || digits.startsWith("+") ? digits.substring(1) : digits;
        // A four-digit exponent exceeds any valid quantity; a longer one would only create huge intermediate numbers.
        if (unsigned.isEmpty() || unsigned.length() > 4 || !unsigned.chars().allMatch(c -> isDigit((char) c))) {
            throw Malformed.suffix();
        }
        return Integer.parseInt(digits);
    }

    private static Quantity binary(BigDecimal number, char unit) {
        int power = BINARY_SUFFIXES.indexOf(unit) + 1;
        if (power == 0) {
            throw Malformed.suffix();
        }
        return new Quantity(number.multiply(KIBI.pow(power)), Format.BINARY_SI);
    }

    private static int decimalExponent(String suffix) {
        if (suffix.isEmpty()) {
            return 0;
        }
        int index = suffix.length() == 1 ? DECIMAL_SUFFIXES.indexOf(suffix) : -1;
        if (index < 0 || index == UNIT_INDEX) {
            throw suffix.chars().allMatch(c -> "eEinumkKMGTP+-0123456789".indexOf(c) >= 0)
                    ? Malformed.suffix()
                    : Malformed.shape();
        }
        return (index - UNIT_INDEX) * 3;
    }

    /** Returns the sum in this quantity's format, or in the other's format if this quantity is zero. */
    public Quantity plus(Quantity other) {
        return new Quantity(amount.add(other.amount), isZero() ? other.format : format);
    }

    public Quantity minus(Quantity other) {
        return new Quantity(amount.subtract(other.amount), isZero() ? other.format : format);
    }

    public Quantity negated() {
        return new Quantity(amount.negate(), format);
    }

    public boolean isZero() {
        return amount.signum() == 0;
    }

    public boolean isNegative() {
        return amount.signum() < 0;
    }

    @Override
    public int compareTo(Quantity other) {
        return amount.compareTo(other.amount);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Quantity that && amount.equals(that.amount);
    }

    @Override
    public int hashCode() {
        return amount.hashCode();
    }

    /** Returns the canonical form: no fraction, and the largest suffix that keeps the value exact. */
    @Override
    public String toString() {
        if (isZero()) {
            return "0";
        }
        return switch (format) {
            case BINARY_SI -> isBinaryExact() ? binaryText() : decimalText(false);
            case DECIMAL_SI -> decimalText(false);
            case DECIMAL_EXPONENT -> decimalText(true);
        };
    }

    private boolean isBinaryExact() {
        return amount.scale() <= 0 && amount.abs().compareTo(KIBI) >= 0;
    }

    private String binaryText() {
        BigInteger mantissa = amount.toBigIntegerExact();
        int power = 0;
        while (power < BINARY_SUFFIXES.length() && mantissa.getLowestSetBit() >= 10) {
            mantissa = mantissa.shiftRight(10);
            power++;
        }
        return power == 0 ? mantissa.toString() : mantissa.toString() + BINARY_SUFFIXES.charAt(power - 1) + "i";
    }

    private String decimalText(boolean asExponent) {
        int exponent = Math.floorDiv(-amount.scale(), 3) * 3;
        String mantissa =
                amount.scaleByPowerOfTen(-exponent).toBigIntegerExact().toString();
        if (exponent == 0) {
            return mantissa;
        }
        return asExponent ? mantissa + "e" + exponent : mantissa + DECIMAL_SUFFIXES.charAt(UNIT_INDEX + exponent / 3);
    }
}
