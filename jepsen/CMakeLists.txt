# jepsen/: breaks a cluster and judges what it said.
add_subdirectory(check)
add_subdirectory(load)
add_subdirectory(sim)
add_subdirectory(rig)

add_executable(parley-jepsen
  orders.c
  parley_jepsen.c
  run.c
  selftest.c
  serve.c
  smoke.c
  target.c
  year/people.c
  year/site.c
  year/steps.c
  year/waits.c
  year/year.c)
target_link_libraries(parley-jepsen PRIVATE
  parley_load
  parley_rig
  parley_version)
