cmake_minimum_required(VERSION 4.4)
project(parley VERSION 0.6.0 LANGUAGES C)

if((CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_C_COMPILER_ID STREQUAL Clang AND CMAKE_C_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "Parley needs GCC 16 or Clang 22, but ${CMAKE_C_COMPILER} is version "
    "${CMAKE_C_COMPILER_VERSION}. Set CC to a newer compiler, and delete ${PROJECT_BINARY_DIR}/CMakeCache.txt.")
endif()

set(SANITIZE "" CACHE STRING "Sanitizers to build with: empty, address,undefined or thread")
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

# admin/quickstart's build type compiles in a fraction of the time of a release build. It has
# no warnings, because the compiler finds different ones at each optimization level.
# At -Og, GCC fails on the forced inlining in xxHash 0.8.3.
set(CMAKE_C_FLAGS_QUICK "-Og -DNDEBUG -DXXH_NO_INLINE_HINTS=1 -w -pipe")

# Release builds are hardened. A project that includes this one chooses its own flags.
if(PROJECT_IS_TOP_LEVEL)
  string(APPEND CMAKE_C_FLAGS_RELEASE " -fPIE -fstack-protector-strong -fstack-clash-protection"
    " -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2 -Wformat-security")
  string(APPEND CMAKE_EXE_LINKER_FLAGS_RELEASE " -pie -Wl,-z,relro,-z,now,-z,noexecstack")
  # With `-z now`, a call through the PLT is only a detour.
  string(APPEND CMAKE_C_FLAGS_RELEASE " -fno-plt")
  # GCC clears even small structs with `rep stos`, which takes longer to start than plain stores take to finish.
  if(CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    string(APPEND CMAKE_C_FLAGS_RELEASE " -mstringop-strategy=libcall")
  endif()
endif()

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON) # uv.h does not compile under strict C23.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_C_COMPILER_LAUNCHER ${CCACHE})
endif()

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(UV REQUIRED IMPORTED_TARGET libuv)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)
pkg_check_modules(SSL REQUIRED IMPORTED_TARGET libssl)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(MHD REQUIRED IMPORTED_TARGET libmicrohttpd)

# The gate needs exactly libraft 0.15, so the system's version is never used.
set(LIBRAFT_DIR ${PROJECT_BINARY_DIR}/libraft)
execute_process(COMMAND ${PROJECT_SOURCE_DIR}/admin/libraft ${LIBRAFT_DIR} ${CMAKE_SYSTEM_PROCESSOR}
  COMMAND_ERROR_IS_FATAL ANY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS admin/libraft)
add_library(parley::libraft STATIC IMPORTED GLOBAL)
set_target_properties(parley::libraft PROPERTIES
  IMPORTED_LOCATION ${LIBRAFT_DIR}/lib/libraft.a
  INTERFACE_INCLUDE_DIRECTORIES ${LIBRAFT_DIR}/include)

# Other compilers, headers and processors have other warnings, which must not stop a user's build.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID DISTRIB_VERSION_ID)
string(JOIN " " system ${system} ${CMAKE_SYSTEM_PROCESSOR} ${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION})
set(tested OFF)
if(PROJECT_IS_TOP_LEVEL AND system MATCHES "^debian 12 x86_64 (GNU 16|Clang 22)")
  set(tested ON)
endif()
option(PARLEY_WERROR "Treat compiler warnings as errors" ${tested})

# What every target of ours is compiled with. -iquote, not -I: our folder raft/ would otherwise
# shadow libraft's <raft/...>.
add_library(parley_flags INTERFACE)
target_compile_options(parley_flags INTERFACE
  -Wall
  -Wextra
  -Wshadow
  -Wconversion
  -Wmissing-prototypes
  $<$<BOOL:${PARLEY_WERROR}>:-Werror>
  -fno-omit-frame-pointer
  -iquote ${PROJECT_SOURCE_DIR})
# Our integer constants are enumerators, and Clang warns about arithmetic with them.
if(CMAKE_C_COMPILER_ID MATCHES Clang)
  target_compile_options(parley_flags INTERFACE -Wno-enum-enum-conversion -Wno-enum-float-conversion)
endif()
target_compile_definitions(parley_flags INTERFACE
  _GNU_SOURCE)
if(SANITIZE)
  target_compile_options(parley_flags INTERFACE -fsanitize=${SANITIZE} -fno-sanitize-recover=all)
  target_link_options(parley_flags INTERFACE -fsanitize=${SANITIZE})
  # The fuzz targets are guided by edge counters. The rest of -fsanitize=fuzzer-no-link, which
  # traces every comparison and call, would slow down all other tests.
  if(CMAKE_C_COMPILER_ID MATCHES Clang AND SANITIZE MATCHES address)
    target_compile_options(parley_flags INTERFACE -fsanitize-coverage=inline-8bit-counters,pc-table)
  endif()
endif()

# The counters are mapped to their file (%c), so that daemons that a test kills count too.
set(PROFILES "" CACHE PATH "Directory for clang's coverage profiles; empty for no coverage")
if(PROFILES)
  set(profile -fprofile-instr-generate=${PROFILES}/%m%c.profraw)
  target_compile_options(parley_flags INTERFACE
    ${profile} -fcoverage-mapping "SHELL:-mllvm -runtime-counter-relocation")
  target_link_options(parley_flags INTERFACE ${profile})
elseif(PROJECT_IS_TOP_LEVEL)
  # Clones share objects through ccache, so paths must be relative. Coverage needs absolute ones.
  target_compile_options(parley_flags INTERFACE -ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)
endif()

# Bugs that can be planted (log/base/mutant.h): in builds for tests alone.
option(MUTANTS "Build with bugs that a test may switch on" OFF)
if(MUTANTS OR SANITIZE)
  target_compile_definitions(parley_flags INTERFACE PARLEY_MUTANTS)
endif()

# Each folder lists its own files, one a line. They are built in obj/: the programs stand in the
# folder itself, and one is called chatd.
add_subdirectory(log obj/log)
add_subdirectory(raft obj/raft)

# Another project gets the log store alone (raft/client/README.md).
if(NOT PROJECT_IS_TOP_LEVEL)
  add_library(parley_client INTERFACE)
  target_include_directories(parley_client INTERFACE ${PROJECT_SOURCE_DIR})
  target_link_libraries(parley_client INTERFACE $<LINK_ONLY:parley_raft> PkgConfig::UV)
  add_library(parley::client ALIAS parley_client)
  return()
endif()

pkg_check_modules(LWS REQUIRED IMPORTED_TARGET libwebsockets)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)
pkg_check_modules(ICU REQUIRED IMPORTED_TARGET icu-i18n)
pkg_check_modules(LDAP REQUIRED IMPORTED_TARGET ldap)
pkg_check_modules(XML REQUIRED IMPORTED_TARGET libxml-2.0)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
find_package(BZip2 REQUIRED)
foreach(folder chatd admin)
  add_subdirectory(${folder} obj/${folder})
endforeach()

# Only the fault harness needs FUSE, and a cluster does not need the harness.
option(TESTS "Build the tests" OFF)
pkg_check_modules(FUSE IMPORTED_TARGET fuse3)
if(FUSE_FOUND)
  add_subdirectory(jepsen obj/jepsen)
elseif(TESTS)
  message(FATAL_ERROR "The tests need libfuse3-dev; run admin/install test")
else()
  message(STATUS "Skipping the fault harness (jepsen/), which needs libfuse3-dev")
endif()

if(NOT SANITIZE)
  add_subdirectory(admin/package obj/package)
endif()

if(NOT SANITIZE)
  add_subdirectory(tests/bench obj/bench)
endif()

if(CMAKE_BUILD_TYPE STREQUAL "Quick")
  include(admin/precompile.cmake)
endif()

if(TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
