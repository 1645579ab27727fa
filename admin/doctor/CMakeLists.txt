# admin/doctor/: `parley doctor`. The checks themselves are in chatd/doctor/.
target_sources(parley PRIVATE
  doctor.c
  settings.c)
