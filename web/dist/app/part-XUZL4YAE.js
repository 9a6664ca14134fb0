import{a as o}from"./part-3EWEY4QP.js";import"./part-KR4J6QU6.js";import"./part-BBGD7GV5.js";import"./part-DZCJUSTJ.js";import"./part-BZT4UAVQ.js";export{o as Devices};
