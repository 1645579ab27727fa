# admin/certs/: the cluster's certificate authority and its certificates.
target_sources(parley PRIVATE
  authority.c
  cert.c)
