import{a as o,b as r,c as m}from"./part-ROG2ROS2.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as HOLDS,r as holdsIn,m as search};
