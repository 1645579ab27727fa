# admin/certs/: the cluster's certificate authority and its certificates, and files of data keys.
target_sources(parley PRIVATE
  authority.c
  cert.c
  key_file.c
  renew.c)
