/* tests/lib/no_ca_bundle.c -- keeps Criterion from parsing the system's CA certificates.
 *
 * Criterion links libgit2 to print diffs, and libgit2 loads the CA bundle with Mbed TLS when it is
 * initialized. Under ASan that costs more than most test cases, each of which is a new process.
 * Parley itself does not use Mbed TLS. */

int mbedtls_x509_crt_parse_file(void *chain, const char *path);

int mbedtls_x509_crt_parse_file(void *chain, const char *path)
{
    (void)chain;
    (void)path;
    return 0;
}
