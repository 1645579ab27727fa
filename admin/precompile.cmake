# admin/precompile.cmake -- precompiled headers for quick builds with GCC and Ninja. Include it last.
#
# Parsing headers is half the work of such a build. A source file gets only a header that it includes
# anyway, so it sees the same names as in other builds. target_precompile_headers cannot do that.
if(NOT CMAKE_C_COMPILER_ID STREQUAL "GNU" OR NOT CMAKE_GENERATOR STREQUAL "Ninja")
  return()
endif()

# The largest comes first.
set(PRECOMPILED chatd/worker.h admin/cli/cli.h chatd/db/db.h log/store/store.h log/base/base.h)

# Sets `found` to the headers of PRECOMPILED that a file includes, directly or not.
function(find_precompiled file)
  get_property(known GLOBAL PROPERTY precompiled:${file} SET)
  if(NOT known AND EXISTS ${file})
    set_property(GLOBAL PROPERTY precompiled:${file} "")
    file(STRINGS ${file} headers REGEX "^#include \"")
    list(TRANSFORM headers REPLACE "^#include \"([^\"]+).*" "\\1")
    set(all "")
    foreach(header IN LISTS headers)
      find_precompiled(${PROJECT_SOURCE_DIR}/${header})
      list(APPEND all ${found})
      if(header IN_LIST PRECOMPILED)
        list(APPEND all ${header})
      endif()
    endforeach()
    list(REMOVE_DUPLICATES all)
    set_property(GLOBAL PROPERTY precompiled:${file} "${all}")
  endif()
  get_property(found GLOBAL PROPERTY precompiled:${file})
  set(found "${found}" PARENT_SCOPE)
endfunction()

string(TOUPPER ${CMAKE_BUILD_TYPE} type)
separate_arguments(flags UNIX_COMMAND "${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${type}}")
if(CMAKE_SYSROOT)
  list(APPEND flags --sysroot=${CMAKE_SYSROOT})
endif()
set(wrappers ${PROJECT_BINARY_DIR}/precompiled)
foreach(header IN LISTS PRECOMPILED)
  set(wrapper ${wrappers}/${header}.h)
  file(CONFIGURE OUTPUT ${wrapper} CONTENT "#include \"${header}\"\n")
  add_custom_command(OUTPUT ${wrapper}.gch
    COMMAND ${CMAKE_C_COMPILER} ${flags} -std=gnu23 -D_GNU_SOURCE -iquote ${PROJECT_SOURCE_DIR}
      -MD -MF ${wrapper}.d -MQ ${wrapper}.gch ${wrapper}
    DEPFILE ${wrapper}.d
    VERBATIM)
  list(APPEND outputs ${wrapper}.gch)
endforeach()
add_custom_target(precompiled_headers DEPENDS ${outputs})

foreach(target parley_log parley_raft parley_chat parley)
  set_property(TARGET ${target} PROPERTY C_COMPILER_LAUNCHER) # ccache does not cache these compilations.
  get_target_property(folder ${target} SOURCE_DIR)
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
    find_precompiled(${source})
    foreach(header IN LISTS PRECOMPILED)
      if(header IN_LIST found)
        set(of_source SOURCE ${source} TARGET_DIRECTORY ${target} APPEND PROPERTY)
        set_property(${of_source} COMPILE_OPTIONS -include ${wrappers}/${header}.h)
        set_property(${of_source} OBJECT_DEPENDS ${wrappers}/${header}.h.gch)
        break()
      endif()
    endforeach()
  endforeach()
endforeach()
