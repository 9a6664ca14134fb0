import{e as o,f as r,g as m}from"./part-H7VWSQBX.js";import"./part-MGTY7JVR.js";export{r as setNotifications,o as showNotification,m as useNotifications};
