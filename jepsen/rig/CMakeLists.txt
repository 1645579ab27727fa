# jepsen/rig/: a cluster of real processes, and what hurts them.
add_library(parley_rig STATIC
  disk.c
  fault.c
  fault_clock.c
  fault_disk.c
  fault_gray.c
  fault_lost.c
  fault_net.c
  fault_past.c
  fault_proc.c
  nemesis.c
  net.c
  proc.c
  proxy.c
  rig.c
  rig_alerts.c
  rig_copy.c
  rig_look.c
  rig_power.c
  rig_proc.c
  schedule.c
  switch.c)
target_link_libraries(parley_rig PUBLIC
  parley_log)

# Serves the disk of one node; a process of its own.
add_executable(parley-disk
  disk_server.c)
target_link_libraries(parley-disk PRIVATE
  parley_log
  PkgConfig::FUSE)

# Loaded into the processes of a rig, whatever those are built with: no sanitizers in it.
add_library(parley-shim MODULE
  shim.c)
set_target_properties(parley-shim PROPERTIES
  PREFIX ""
  LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
target_compile_options(parley-shim PRIVATE
  -Wall
  -Wextra
  -Wshadow
  -Wconversion
  $<$<BOOL:${PARLEY_WERROR}>:-Werror>
  -iquote ${CMAKE_SOURCE_DIR})
target_compile_definitions(parley-shim PRIVATE
  _GNU_SOURCE)
target_link_libraries(parley-shim PRIVATE
  ${CMAKE_DL_LIBS})
add_dependencies(parley_rig parley-disk parley-shim)
