import{e as o,f as r,g as m}from"./part-J2SQ3UG2.js";import"./part-ZTAI55UO.js";export{r as setNotifications,o as showNotification,m as useNotifications};
