package io.kvorum.kinds.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class Pkcs10Test {
    /** Made with openssl: RSA, RSA-PSS, Ed25519 and ECDSA. */
    static Stream<byte[]> requests() {
        return Stream.of(
                        "MIIBSzCBtQIBADAMMQowCAYDVQQDDAFhMIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDM8DNhIxQSlsxAsz+3pd3esNOzYpuz1nbV0DFcIJIQwCBux/Khmzn7XPqXQaEotWNr5lBg981zua8xsDlyoATZU+dc8w6d+HEH2K54/4uC0oZS0nDqQqQPF3LFJKtTOi1zY/znXMjXMM8trDUG0EyqcJCrfgLhtETvrE6dHgOARwIDAQABoAAwDQYJKoZIhvcNAQELBQADgYEAcXkpv5lh5hPgHUG4k/FExu1Kyz69XMcQmcxh3frH8P6p0Ezcgo2towQ9aulFy8f1YMveug5bBUeALB8koaGaQ9L8wkJgyGlEci8b0UvITmL02/HH0KXTbVC1NdVjcUZnuXtEywLfhO1pZqPlNiqhN4390MXxex+ExIE+ojo3skU=",
                        "MIIBfzCBtQIBADAMMQowCAYDVQQDDAFhMIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDsp24XHSgwryyeeyH7tCNNRme1qeifsqENJ6eaLadkiM7EhiwNW8mKzK7ckGHWKotn5Fsy0qmqaCNpozzRXkRj9Mr7vohojNIk1oeVMC31cRyZQEOvJZFeSy1ie2j2vWgwpLIGhRZkff+9W9nj7w+EtlgGXijNE0rk7jfS2jHLpQIDAQABoAAwQQYJKoZIhvcNAQEKMDSgDzANBglghkgBZQMEAgEFAKEcMBoGCSqGSIb3DQEBCDANBglghkgBZQMEAgEFAKIDAgEgA4GBAHQRDgn1QOuWSt3L0mrg2zc5gOhMdB4dZ1r2B+Qm3xa70ZebLsvpC2zMu6sLuLSpbiekaO2xQoKu7mBOFd1VeiANd0G/gV4INYqNomrEi1FQyeUrHff0e3x3qmdxx04GKuPoj0bIWwyT4tZOdsGWiYABGvkyZe0x+J4g7mU50kGF",
                        "MIGLMD8CAQAwDDEKMAgGA1UEAwwBYTAqMAUGAytlcAMhABAEfX0vG7uW8Y2m2QXOC3Jt74UIJAh2fKChixUyadVGoAAwBQYDK2VwA0EAeqUYOCZYndfnimv+bL6NBFgnCtnZ7PC5lEl+RGG1FY5644OTFznfER34m+P21iJ6l3dZxZPm+kWFxwZ7uqTnAw==",
                        "MIIBBTCBiwIBADAMMQowCAYDVQQDDAFhMHYwEAYHKoZIzj0CAQYFK4EEACIDYgAEtwMb1vhFW6KoqVRMGzZ5DkVytVuayhsvsvlce07XNpGyB6cfipaYoWt2h4XjFe+MvDeoowrfcZsZHMbUpZAxxCI2QL7FoRssWl8SuX5v01llOPoQnU+pm0RLJBDEFVKdoAAwCgYIKoZIzj0EAwIDaQAwZgIxAKfZzIaLKduZr6LRNjKjA4U24Tikq5qEkgOOkM0UvmNRrmfjtUr+IPk/kkxRof/5+AIxAOK7CS5AxFF0ozamEn7BbVm3IHYWnfiZz1HTbHpX3bPlp4AL+bzNskjY5kZOVi508g==")
                .map(Base64.getDecoder()::decode);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void acceptsASignedRequest(byte[] request) {
        assertThat(Pkcs10.problem(TlsKeyPairTest.pem("CERTIFICATE REQUEST", request)))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void rejectsAChangedOrTruncatedRequest(byte[] request) {
        for (int i = 0; i < request.length; i += 7) {
            assertThat(Pkcs10.problem(TlsKeyPairTest.pem("CERTIFICATE REQUEST", Arrays.copyOf(request, i))))
                    .isPresent();
        }
        request[20] ^= 1;
        assertThat(Pkcs10.problem(TlsKeyPairTest.pem("CERTIFICATE REQUEST", request)))
                .isPresent();
    }
}
